/** Checks that an edit never overwrites content that it has not read (P7). */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const lab = labHosts(1);
const sh = (script: string) => lab.hosts[0]!.must(script);

describeLab("concurrent edits", () => {
  test("keeps the entries of simultaneous applies with separate states (P7)", async () => {
    await sh("echo first >/etc/batched; ln -s batched /etc/alias");
    const names = (run: string) => [1, 2, 3, 4].map((i) => `entry-${run}${i}`);
    const step = (name: string, run: string, body: string) =>
      `step "${name}" {\n for_each = toset(${JSON.stringify(names(run))})\n ${body}\n }`;
    const runs = Object.entries({ a: "/etc/batched", b: "/etc/alias" }).map(([run, path]) =>
      createCircuitFixture(
        lab,
        [
          // `validate` keeps the write out of a step batch, and holds it open long enough for the runs to meet.
          step(
            "single",
            run,
            'line {\n path = "/etc/single"\n line = each.key\n create = true\n validate = "sleep 0.3; test -f %s"\n }',
          ),
          step("batched", run, `line {\n path = "${path}"\n follow = true\n line = each.key\n }`),
          step(
            "job",
            run,
            'cron {\n name = each.key\n crontab = "plain"\n schedule = "0 0 1 1 *"\n command = "true"\n }',
          ),
        ].join("\n"),
      ),
    );
    const list = async (command: string) => (await sh(command)).match(/entry-\w+/g)?.sort() ?? [];
    const commands = ["cat /etc/single 2>&1 || :", "cat /etc/batched", "crontab -u plain -l 2>&1 || :"];

    await Promise.all(runs.map(({ run }) => run("apply -auto-approve")));
    for (const command of commands)
      expect(await list(command), command).toEqual([...names("a"), ...names("b")]);

    await Promise.all(runs.map(({ run }) => run("destroy -auto-approve")));
    for (const command of commands) expect(await list(command), command).toEqual([]);
    expect(await sh("cat /etc/batched; find /etc /tmp -name '.conn3x-*'")).toBe("first\n");
  });

  test("gives way to an edit that has compared the file but not yet replaced it (P7)", async () => {
    const marker = "/etc/.conn3x-000000000000-$(sha256sum </etc/held | cut -c1-8)-00000000-1";
    await sh(`echo first >/etc/held; touch ${marker}`);
    const steps = ["a", "b"].map(
      (name) => `step "${name}" {\n line {\n path = "/etc/held"\n line = "${name}"\n }\n }`,
    );
    const { run } = createCircuitFixture(lab, steps.join("\n"));

    expect(await run("apply -auto-approve", 1)).toContain("another process keeps changing it");
    expect(await sh("cat /etc/held")).toBe("first\n");

    await sh(`touch -d '2 minutes ago' ${marker}`);
    await run("apply -auto-approve");
    expect(await sh("cat /etc/held")).toBe("first\na\nb\n");
  });
});
