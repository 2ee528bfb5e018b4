/** Tests steps that manage the same object or parts of it: contradictions (G1), and exact removal (G4). */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { createCircuitFixture } from "./circuit-fixture.ts";

/** A kind and its settings in HCL, separated by semicolons. */
type Step = readonly [kind: string, settings: string];

const path = "/srv/claims";
const edit = (kind: string, settings: string): Step => [kind, `path = "${path}"; create = true; ${settings}`];

const keys = [
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB one",
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC two",
];
const authorize = (...lines: string[]): Step => [
  "authorized_key",
  `user = "plain"; key = "${lines.join("\\n")}"`,
];

const contradictions: readonly (readonly [title: string, first: Step, second: Step])[] = [
  ["a line and an INI key", edit("line", 'line = "k=1"'), edit("ini", 'key = "k"; value = "2"')],
  [
    "the members of a group and the groups of another user",
    ["group", 'name = "staff"; members = ["plain"]'],
    ["user", 'name = "u2"; groups = ["staff"]'],
  ],
];

/** Two steps that need the same object. `check` is a command that succeeds while the second step's object exists. */
const shared: readonly (readonly [
  title: string,
  initial: string,
  first: Step,
  second: Step,
  check: string,
])[] = [
  [
    "nested YAML mappings",
    "network:\n  version: 2\n",
    edit("yaml_value", 'key = ["network", "vlans", "v10", "id"]; value = 10'),
    edit("yaml_value", 'key = ["network", "vlans", "v20", "id"]; value = 20'),
    `grep -q 'id: 20' ${path} && ! grep -q v10 ${path}`,
  ],
  [
    "nested JSON objects next to an empty object",
    '{\n  "empty": {}\n}\n',
    edit("json_value", 'key = ["empty", "b", "x"]; value = 1'),
    edit("json_value", 'key = ["empty", "b", "y"]; value = 2'),
    `grep -q '"y"' ${path}`,
  ],
  [
    "a TOML table",
    "top = 1\n",
    edit("toml_value", 'key = ["a", "b", "x"]; value = 1'),
    edit("toml_value", 'key = ["a", "b", "y"]; value = 2'),
    `grep -q 'y = 2' ${path}`,
  ],
  [
    "an INI section",
    "[old]\n",
    edit("ini", 'section = "new"; key = "x"; value = "1"'),
    edit("ini", 'section = "new"; key = "y"; value = "2"'),
    `grep -q 'y = 2' ${path}`,
  ],
  [
    "a file that holds two lines",
    "",
    edit("line", 'line = "a"'),
    edit("line", 'line = "b"'),
    `grep -qx b ${path}`,
  ],
  [
    "a whole file",
    "",
    ["file", `path = "${path}"; content = "a"`],
    ["file", `path = "${path}"; content = "a"`],
    `test -s ${path}`,
  ],
  [
    "an authorized key",
    "",
    authorize(keys[0]!),
    authorize(keys[0]!),
    "grep -q one ~plain/.ssh/authorized_keys",
  ],
  [
    "one of several authorized keys",
    "",
    authorize(...keys),
    authorize(keys[0]!),
    "grep -q ' one' ~plain/.ssh/authorized_keys && ! grep -q ' two' ~plain/.ssh/authorized_keys",
  ],
];

describeLab("steps that manage the same object", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0]!.must(command);
  const snapshot = () => must(`cat ${path} ~plain/.ssh/authorized_keys /etc/group 2>&1 || :`);
  beforeEach(() => must(`rm -f ${path}`).then(() => undefined));

  /** Creates a configuration, and returns a function that runs a command with the given steps. */
  function createRunner() {
    const fixture = createCircuitFixture(lab, "STEPS");
    const file = join(fixture.directory, "main.circuit.hcl");
    const template = readFileSync(file, "utf8");
    return (steps: Readonly<Record<string, Step>>, commandLine: string, status = 0) => {
      const blocks = Object.entries(steps).map(
        ([name, [kind, settings]]) => `step "${name}" {\n${kind} {\n${settings.replaceAll("; ", "\n")}\n}\n}`,
      );
      writeFileSync(file, template.replace("STEPS", blocks.join("\n")));
      return fixture.run(commandLine, status);
    };
  }

  test.for(contradictions)("rejects %s before any change", async ([, first, second]) => {
    const before = await snapshot();
    const output = await createRunner()({ first, second }, "apply -auto-approve", 1);
    expect(output).toContain("Steps contradict each other");
    expect(output).toMatch(/first on web1 \(main\.circuit\.hcl:\d+\)/);
    expect(output).toMatch(/second on web1 \(main\.circuit\.hcl:\d+\)/);
    expect(await snapshot()).toBe(before);
  });

  test("converges if two steps append different groups to one user, and revokes each with its step", async () => {
    const append = (group: string): Step => [
      "user",
      `name = "appended"; groups = ["${group}"]; append = true`,
    ];
    const [steps, run] = [{ first: append("adm"), second: append("staff") }, createRunner()];
    await run(steps, "apply -auto-approve");
    await run(steps, "plan -detailed-exitcode");
    expect((await must("id -Gn appended")).trim()).toBe("appended adm staff");
    await run({ second: steps.second }, "apply -auto-approve");
    expect((await must("id -Gn appended")).trim()).toBe("appended staff");
    await must("userdel -r appended");
  });

  describe.for(shared)("sharing %s", ([, initial, first, second, check]) => {
    test("keeps it for the remaining step, and removes it with the last one", async () => {
      if (initial !== "") await must(`cat >${path} <<'END'\n${initial}END`);
      const [before, run] = [await snapshot(), createRunner()];
      await run({ first, second }, "apply -auto-approve");
      await run({ second }, "apply -auto-approve");
      await must(check);
      await run({ second }, "destroy -auto-approve");
      expect(await snapshot()).toBe(before);
    });
  });

  test("removes the object of a renamed step, also through a saved plan", async () => {
    const [step, run] = [["file", `path = "${path}"; content = "a"`] as const, createRunner()];
    await run({ old: step }, "apply -auto-approve");
    await run({ renamed: step }, "plan -out=saved");
    await run({ renamed: step }, "apply saved");
    await run({ renamed: step }, "destroy -auto-approve");
    await must(`test ! -e ${path}`);
  });

  test("keeps a line that an INI step still declares", async () => {
    const [line, ini] = [edit("line", 'line = "k = 1"'), edit("ini", 'key = "k"; value = "1"')];
    const run = createRunner();
    await run({ line, ini }, "apply -auto-approve");
    await run({ ini }, "apply -auto-approve");
    expect(await must(`cat ${path}`)).toBe("k = 1\n");
  });

  test("accepts steps that agree about a membership", async () => {
    const steps = {
      group: ["group", 'name = "staff"; members = ["plain"]'],
      user: ["user", 'name = "plain"; groups = ["staff"]'],
    } as const;
    const run = createRunner();
    await run(steps, "apply -auto-approve");
    await run(steps, "plan -detailed-exitcode");
    expect(await must("id -nG plain")).toBe("plain staff\n");
  });
});
