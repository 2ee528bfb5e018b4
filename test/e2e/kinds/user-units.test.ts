/** Tests the units of a user's systemd manager. The lab's hosts have neither pam_systemd nor a session bus. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

const content = "[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=default.target\n";
const unit = (user_scope: string) => ({
  name: "cron.service",
  user_scope,
  content,
  running: true,
  enabled: true,
});

describeLab("units of a user", () => {
  const { host, apply, again, made, settled, problem, planProblems, begin, driver, ssh } =
    createKindFixture();
  const must = (script: string) => host().must(script);
  const show = (user: string, property: string, name = "cron") =>
    must(
      `runuser -u ${user} -- env XDG_RUNTIME_DIR=/run/user/$(id -u ${user}) systemctl --user show --value -p ${property} ${name}`,
    );

  test("manages them beside a system unit of the same name, and removes them with the user", async () => {
    const systemPid = await must("systemctl show -p MainPID cron");
    const account = await made("user", { name: "app", on_remove: "delete" });
    const service = await settled("systemd_unit", unit("app"));
    const timer = await settled("timer", {
      name: "job",
      user_scope: "app",
      on_calendar: "daily",
      command: "true",
    });
    expect(await show("app", "ActiveState", "job.timer")).toBe("active\n");
    expect(await must("find /home/app ! -user app")).toBe("");

    const pid = await show("app", "MainPID");
    await made("service_action", { name: "cron", user_scope: "app", action: "restart" });
    expect([pid, "0\n"]).not.toContain(await show("app", "MainPID"));

    await must("rm /var/lib/systemd/linger/app");
    expect(await again("systemd_unit", unit("app"), service)).toBe("update");
    await settled("service", { name: "cron", user_scope: "app", enabled: true });

    // In the same run, a deletion after the handler would repeat it (rule C28).
    await begin();
    for (const [kind, stored] of [
      ["timer", timer],
      ["systemd_unit", service],
      ["user", account],
    ] as const)
      expect((await driver(kind).apply(stored, undefined)).diagnostics).toEqual([]);
    expect(
      await must(
        "getent passwd app; find /var/lib/systemd/linger /home/app/.config /etc/systemd/system/user@* ! -type d 2>/dev/null; :",
      ),
    ).toBe("");
    expect(await must("systemctl show -p MainPID cron")).toBe(systemPid);
  });

  test("lets a user without sudo manage their own units, but not those of others", async () => {
    await made("service", { name: "default.target", user_scope: "plain", running: true });
    const login = ssh({ user: "plain", become: false });
    await made("systemd_unit", { ...unit("plain"), ssh: login });
    expect(await show("plain", "ActiveState")).toBe("active\n");
    const other = await apply("service", { name: "cron", user_scope: "deploy", running: true, ssh: login });
    expect(problem(other)).toContain("only root can manage the units of deploy");
  });

  test("shows why the manager of a user does not start", async () => {
    await must("useradd -m old; chage -d 1 -M 1 old");
    const message = problem(await apply("systemd_unit", unit("old")));
    expect(message).toContain("expired password for user old");
    expect(message).not.toContain("chattr");
  });

  test("does not follow a link of the user as root", async () => {
    await must(
      "useradd -m eve; mkdir -p /srv/root/systemd/user; runuser -u eve -- ln -s /srv/root /home/eve/.config",
    );
    expect(await planProblems("systemd_unit", unit("eve"))).toMatchObject([
      {
        severity: "error",
        detail: expect.stringContaining("/home/eve/.config to /srv/root, which is not followed"),
      },
    ]);
  });
});
