/** @module The `open-sudoers` rule reports overly permissive sudo rules. */
import { asArray } from "../../values/json/json-tree.ts";
import { isInWorldWritableDirectory } from "../../values/world-writable-directories.ts";
import { fileKinds, getStringSetting, getUncommentedText, isPresentResource } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

/**
 * Matches sudo commands that grant unrestricted access, such as `ALL` or `/bin/sh`. In sudoers(5), a command that is
 * listed without arguments may be run with any arguments.
 */
const unrestrictedCommandPattern = /^(?:ALL|\/(?:usr\/)?bin\/(?:(?:ba|da|z)?sh|su|env)(?: \*)?)$/;

export const openSudoers: BuiltInRule = {
  id: "open-sudoers",
  description: "Overly permissive sudo rule",
  severity: "warning",
  help:
    "The rule reports sudo rules that allow any command or a shell, either without a password or for every user. It also reports commands in world-writable directories. " +
    "It checks `sudoers` steps and content that is written to `/etc/sudoers` or `/etc/sudoers.d`. " +
    "The user that Conn3x logs in as usually needs unrestricted sudo access. Add `allow_findings` to the step that grants this access.",
  example: {
    wrong: exampleStep("ci", "sudoers", {
      name: '"ci"',
      users: '["ci"]',
      commands: '["ALL"]',
      nopasswd: "true",
    }),
    right: exampleStep("ci", "sudoers", {
      name: '"ci"',
      users: '["ci"]',
      commands: '["/usr/bin/systemctl restart shop"]',
      nopasswd: "true",
    }),
  },
  *analyzeResource(resource) {
    const isFile =
      isPresentResource(resource, ...fileKinds) &&
      /^\/etc\/sudoers(?:$|\.d\/)/.test(getStringSetting(resource, "path") ?? "");
    if (!isFile && !isPresentResource(resource, "sudoers")) return;
    const { users, commands, nopasswd } = resource.change.after ?? {};
    for (const command of asArray(commands))
      for (const message of checkSudoCommand(
        String(command),
        asArray(users).includes("ALL"),
        nopasswd === true,
      ))
        yield { path: ["commands"], message };
    for (const name of ["content", "line"])
      for (const line of getUncommentedText(resource, name).replaceAll("\\\n", " ").split("\n"))
        for (const message of checkSudoersLine(line.trim())) yield { path: [name], message };
  },
};

function* checkSudoCommand(command: string, isForAll: boolean, isWithoutPassword: boolean): Iterable<string> {
  if (isInWorldWritableDirectory(command))
    yield "The command is in a world-writable directory, so any user could replace it. Move it to a directory that only root can write to.";
  else if (unrestrictedCommandPattern.test(command) && isForAll)
    yield "The sudo rule lets every user run any command. Restrict it to specific users.";
  else if (unrestrictedCommandPattern.test(command) && isWithoutPassword)
    yield "The sudo rule allows any command without a password. Restrict it to specific commands.";
}

/**
 * Checks a sudoers line of the form `USERS HOSTS = (RUNAS) TAG: COMMAND, …` and yields a message for each problem. A
 * tag such as `NOPASSWD` carries over to later commands on the line.
 */
function* checkSudoersLine(line: string): Iterable<string> {
  if (/^Defaults\s.*!authenticate\b/.test(line))
    yield "The !authenticate option disables the password prompt for all sudo rules. Set NOPASSWD on specific commands instead.";
  if (/^(?:Defaults|\w+_Alias|root\s)/.test(line) || !line.includes("=")) return;
  let isWithoutPassword = false;
  for (const item of line
    .slice(line.indexOf("=") + 1)
    .replace(/\([^()]*\)|\s#.*/g, "")
    .split(",")) {
    if (/PASSWD\s*:/.test(item)) isWithoutPassword = item.includes("NOPASSWD");
    yield* checkSudoCommand(
      item.trim().replace(/^(?:[A-Z_]+\s*:\s*)+/, ""),
      /^ALL\s/.test(line),
      isWithoutPassword,
    );
  }
}
