/**
 * @module The rule `open-sudoers`.
 */
import { asArray } from "../../values/json/json-tree.ts";
import { contentOf, fileKinds, isWanted, settingOf } from "./instance.ts";
import { exampleStep, type ShippedRule } from "./rule.ts";

/** `ALL`, or a shell without arguments, which sudoers(5) takes for any. */
const anything = /^(?:ALL|\/(?:usr\/)?bin\/(?:(?:ba|da|z)?sh|su|env)(?: \*)?)$/;
const inOpenDirectory = /^\/(?:tmp|var\/tmp|dev\/shm)\//;

export const openSudoers: ShippedRule = {
  id: "open-sudoers",
  description: "A sudo rule gives more than a named command",
  severity: "warning",
  help:
    "Finds rules that allow any command or a shell without a password or to every user, and commands in directories that everybody can write to: " +
    "in `sudoers` steps, and in text for `/etc/sudoers` and `/etc/sudoers.d`. " +
    "The user that Conn3x itself logs in as usually needs such a rule: allow it at that step.",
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
      isWanted(resource, ...fileKinds) &&
      /^\/etc\/sudoers(?:$|\.d\/)/.test(settingOf(resource, "path") ?? "");
    if (!isFile && !isWanted(resource, "sudoers")) return;
    const { users, commands, nopasswd } = resource.change.after ?? {};
    for (const command of asArray(commands))
      for (const message of problemsOf(String(command), asArray(users).includes("ALL"), nopasswd === true))
        yield { path: ["commands"], message };
    for (const name of ["content", "line"])
      for (const line of contentOf(resource, name).replaceAll("\\\n", " ").split("\n"))
        for (const message of problemsOfLine(line.trim())) yield { path: [name], message };
  },
};

function* problemsOf(command: string, isForAll: boolean, isWithoutPassword: boolean): Iterable<string> {
  if (inOpenDirectory.test(command))
    yield "Everybody can put a program where this rule runs one. Move it to a directory of root's.";
  else if (anything.test(command) && isForAll) yield "Every user may run any command. Name the users.";
  else if (anything.test(command) && isWithoutPassword)
    yield "Any command may be run without a password. Name the commands.";
}

/** `USERS HOSTS = (RUNAS) TAG: COMMAND, …`; a tag holds for the commands after it, too. */
function* problemsOfLine(line: string): Iterable<string> {
  if (/^Defaults\s.*!authenticate\b/.test(line))
    yield "No rule asks for a password any more. Put NOPASSWD on named commands instead.";
  if (/^(?:Defaults|\w+_Alias|root\s)/.test(line) || !line.includes("=")) return;
  let isWithoutPassword = false;
  for (const item of line
    .slice(line.indexOf("=") + 1)
    .replace(/\([^()]*\)|\s#.*/g, "")
    .split(",")) {
    if (/PASSWD\s*:/.test(item)) isWithoutPassword = item.includes("NOPASSWD");
    yield* problemsOf(
      item.trim().replace(/^(?:[A-Z_]+\s*:\s*)+/, ""),
      /^ALL\s/.test(line),
      isWithoutPassword,
    );
  }
}
