/**
 * @module The `foreign-file` rule reports steps that write to a file managed by another tool, such as cloud-init or
 * Puppet.
 */

import { message, optional, pipe, startsWith, string } from "valibot";
import { mapOf } from "../../values/json/json-schemas.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { asPlainString } from "../input/redact.ts";
import { fileKinds, getStringSetting, isPresentResource } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const generatedFiles: readonly (readonly [path: RegExp, tool: string, instead: string])[] = [
  [
    /^\/etc\/resolv\.conf$/,
    "the resolver or the DHCP client on most hosts",
    "Configure that service instead.",
  ],
  [
    /^\/etc\/(?:passwd|group|g?shadow)$/,
    "useradd and passwd",
    'Manage accounts with "user" and "group" steps instead.',
  ],
  [/^\/boot\/grub2?\/grub\.cfg$/, "grub-mkconfig", "Change /etc/default/grub instead."],
  [/^\/etc\/.*\/50-cloud-init(?:\.\w+)?$/, "cloud-init", "Create a separate file in the same directory."],
  [/\/postgresql\.auto\.conf$/, "ALTER SYSTEM", "Create a file in conf.d instead."],
  [
    /^\/etc\/(?:ssl\/certs\/ca-certificates\.crt$|pki\/ca-trust\/extracted\/)/,
    "the tool that updates the trust store",
    "Add the certificate to the trust store's source directory instead.",
  ],
  [/^\/etc\/ufw\/user6?\.rules$/, "ufw", "Use firewall_rule steps."],
  [/^\/etc\/alternatives\//, "update-alternatives", "Use an alternatives step."],
  [/^\/etc\/letsencrypt\/(?:live|archive)\//, "certbot", "Store your files in a different directory."],
  [/^\/var\/spool\/cron\//, "crontab", "Use a cron step."],
  [
    /^(?:\/usr)?\/lib\/systemd\/system\//,
    "the package manager",
    "Use a systemd_unit step, and set drop_in to override an existing unit.",
  ],
];

/** Matches the header comment that configuration management tools add to the files that they manage. */
const managedHeaderPattern =
  /\b(Ansible)[ _]managed|\b(?:managed|generated|maintained|created) (?:by|with) (Ansible|Puppet|Chef|Salt|CFEngine|cloud-init|NetworkManager)/i;

function findManagingTool(content: unknown): string | undefined {
  const [, first, second] = managedHeaderPattern.exec(asPlainString(content)?.slice(0, 1000) ?? "") ?? [];
  return first ?? second;
}

export const foreignFile: BuiltInRule = {
  id: "foreign-file",
  description: "File is managed by another tool",
  severity: "warning",
  help:
    "Two tools that write the same file overwrite each other's changes. The rule recognises common generated files, such as `/etc/resolv.conf` and `grub.cfg`. " +
    "During a plan, the rule also reports a `file` step that would overwrite a file whose header contains a notice such as `Ansible managed` or `managed by Puppet`. " +
    'List additional files and directories in the `analyzer` block: `foreign_paths = { "/etc/datadog-agent" = "Puppet" }`.',
  settings: () => ({
    foreign_paths: message(
      optional(mapOf(pipe(string(), startsWith("/")), string())),
      "a map from absolute paths to tool names",
    ),
  }),
  example: {
    wrong: exampleStep("timeout", "line", { path: '"/boot/grub/grub.cfg"', line: '"set timeout=1"' }),
    right: exampleStep("timeout", "line", { path: '"/etc/default/grub"', line: '"GRUB_TIMEOUT=1"' }),
  },
  *analyzeResource(resource, settings) {
    const path = isPresentResource(resource, ...fileKinds, "tree")
      ? getStringSetting(resource, "path")
      : undefined;
    if (path === undefined) return;
    const { before, after } = resource.change;
    const [, known, instead = "Manage the file with only one tool."] =
      generatedFiles.find(([pattern]) => pattern.test(path)) ?? [];
    const named = Object.entries(asObject(settings.foreign_paths)).find(([prefix]) =>
      `${path}/`.startsWith(prefix.replace(/\/?$/, "/")),
    );
    // Ignore a header such as "Ansible managed" on the host if the configured content also has one. In that case,
    // Conn3x may have written the header itself.
    const noticed =
      findManagingTool(after?.content) === undefined
        ? findManagingTool((resource.conn3x.existing ?? before)?.content)
        : undefined;
    const tool = known ?? named?.[1] ?? noticed;
    if (tool !== undefined) yield { path: ["path"], message: `${path} is written by ${tool}. ${instead}` };
  },
};
