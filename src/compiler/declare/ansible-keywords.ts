/**
 * @module Provides error hints for users who write Ansible keywords such as `loop`. The Conn3x equivalents have
 * different names, so a spelling suggestion would not find them.
 *
 * Source: Ansible's reference, "Playbook Keywords".
 */

const loopAdvice = "Use for_each, with each.key and each.value.";

const sharedKeywordAdvice = [
  ["become", "Privilege escalation is a login setting. Use ssh { become = true }."],
  ["become_user", 'The become user is a login setting. Use ssh { become_user = "NAME" }.'],
  ["remote_user", 'The remote user is a login setting. Use ssh { user = "NAME" }.'],
] as const;

/** Error hints for Ansible play keywords, such as `serial`, that a user might write in a `circuit` block. */
export const playKeywordAdvice: ReadonlyMap<string, string> = new Map([
  ...sharedKeywordAdvice,
  ["serial", "To apply changes to the hosts in batches, use rollout { batch = 1 }."],
  ["max_fail_percentage", 'To limit the number of failed hosts, use rollout { max_failures = "10%" }.'],
  [
    "roles",
    'The equivalent of a role is a module block in the circuit: module "NAME" { source = "./DIRECTORY" }.',
  ],
  ["gather_facts", "Facts are gathered automatically if the circuit refers to host.facts."],
  ["vars", "Use variable and locals blocks outside the circuit, or set vars on a host."],
]);

/** The advice for each Ansible task keyword that a user might write in a step. */
export const taskKeywordAdvice: ReadonlyMap<string, string> = new Map([
  ...sharedKeywordAdvice,
  ["loop", loopAdvice],
  ["with_items", loopAdvice],
  ["register", "Later steps can refer to the results of a step as step.NAME."],
  ["delegate_to", "To run the step on another host, use run_on."],
]);
