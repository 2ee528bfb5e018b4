/** Edits of files in directories that belong to a user or a service. What must be refused there is in test/e2e/attacks. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { kindStage } from "../kind-stage.ts";

describeLab("a line in a directory of somebody else", () => {
  const { host, settled, apply, problem } = kindStage();

  test("is written into the user's own file, and not into one that only root may read", async () => {
    await host().must("cd /home/plain; chmod 600 .profile; install -m 600 /etc/shadow moved");
    await settled("line", { path: "/home/plain/.profile", line: "EDITOR=ed" });
    expect(await host().must("tail -1 /home/plain/.profile")).toBe("EDITOR=ed\n");
    expect(problem(await apply("line", { path: "/home/plain/moved", line: "a" }))).toContain("was not read");
  });

  test("is written where a service's group may write, as in /etc/redis, while nobody else is in it", async () => {
    await host().must(`set -e; groupadd -g 901 cache; useradd -r -u 900 -g cache cache
      install -d -m 2770 -o cache -g cache /etc/cache; install -m 640 -o cache -g cache /dev/null /etc/cache/conf`);
    await settled("line", { path: "/etc/cache/conf", line: "a" });
    for (const joins of ["-G cache", "-G '' -g cache"]) {
      await host().must(`usermod ${joins} plain`);
      expect(problem(await apply("line", { path: "/etc/cache/conf", line: "b" }))).toContain("was not read");
    }
    expect(await host().must("cat /etc/cache/conf")).toBe("a\n");
  });
});
