/** Tests the reason that a plan gives for a handler that gains a notifying step (X4). */
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const notify = "notify = [handler.restart]";
const file = (name: string, more = "") =>
  step(name, "file", [`path = "ROOT/${name}"`, 'content = "1"'], `${notify}\n${more}`);
const command = (name: string, ...more: readonly string[]) =>
  step(name, "command", ['run = "true"', ...more], notify);
const handler = 'handler "restart" {\ncommand {\nrun = "true"\n}\n}\n';
const guarded = command("init", 'creates = "ROOT/conf"');

test.for([
  ["a file", file("conf") + file("site"), "will run because site will change"],
  ["a command", file("conf") + command("init"), "will run because init will change"],
  [
    "a file and a disabled one",
    file("conf") + file("a") + file("b", "when = false"),
    "will run because a will change",
  ],
  ["a guarded command", file("conf") + guarded, "will run if init runs"],
  [
    "a guarded command and a file",
    file("conf") + guarded + file("site"),
    "will run because init and site will change",
  ],
  ["a guarded command in place of a file", guarded, "will run because conf was removed"],
])("names the cause after adding %s", async ([, steps, reason]) => {
  const local = createLocalCircuit();
  await local.apply(file("conf") + handler);
  expect(await local.shown(steps + handler)).toMatch(new RegExp(`! restart .* ${reason}\\n`));
});
