/** Tests that an unchanged step runs again in the same apply if an earlier step invalidates it (G1). */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, publicKeys, type Steps } from "./step-runner.ts";

/** The change, the steps of version 1 or 2, and a command with its output after version 2. */
const cases: readonly (readonly [string, (version: number) => Steps, string, string])[] = [
  [
    "the UID of its owner",
    (version) => ({
      a: ["user", `name = "owner"; uid = 410${version}; create_home = false`],
      b: ["file", 'path = "/srv/owned"; content = "x"; owner = "owner"'],
    }),
    "stat -c %u /srv/owned",
    "4102",
  ],
  [
    "the GID of its group",
    (version) => ({
      a: ["group", `name = "team"; gid = 420${version}`],
      b: ["directory", 'path = "/srv/team"; group = "team"'],
    }),
    "stat -c %g /srv/team",
    "4202",
  ],
  [
    "the home directory of its user",
    (version) => ({
      a: ["user", `name = "mover"; home = "/home/mover${version}"`],
      b: ["authorized_key", `user = "mover"; key = "${publicKeys[0]}"`],
    }),
    "cat ~mover/.ssh/authorized_keys",
    publicKeys[0],
  ],
  [
    "a symbolic link on its path",
    (version) => ({
      a: ["directory", `path = "/srv/release${version}"`],
      b: ["link", `path = "/srv/current"; target = "release${version}"`],
      c: ["file", 'path = "/srv/current/app.conf"; content = "x"'],
      d: ["line", 'path = "/srv/current/env"; line = "y"; create = true'],
    }),
    "cat /srv/release2/app.conf /srv/release2/env",
    "xy",
  ],
  [
    "the target of its hard link",
    (version) => ({
      a: ["file", `path = "/srv/original"; content = "${version}"`],
      b: ["link", 'path = "/srv/hard"; target = "/srv/original"; kind = "hard"'],
    }),
    "[ /srv/hard -ef /srv/original ] && cat /srv/hard",
    "2",
  ],
];

describeLab("steps that an earlier step invalidates", () => {
  const lab = labHosts(1);

  test.each(cases)("repeats a step after a change of %s", async (_, getSteps, command, output) => {
    const { run } = createStepRunner(lab);
    await run(getSteps(1), "apply -auto-approve");
    await run(getSteps(2), "apply -auto-approve");
    expect((await lab.hosts[0]!.must(command)).trim()).toBe(output);
    await run(getSteps(2), "plan -detailed-exitcode");
  });
});
