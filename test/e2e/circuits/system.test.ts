/** Tests the ready-made circuits that configure the operating system. */
import type { Socket } from "node:dgram";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { connectFromOutside, prepareForSystem, systemScenarios, withTimeServer } from "./system-scenarios.ts";
import { startTimeServer } from "./time-server.ts";

describeLab("ready-made circuits for the system", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  let timeServer: Socket;
  const stage = setUpCircuitScenarios(lab, systemScenarios, (calls) => withTimeServer(calls, timeServer));
  const { host, place, configure, check } = stage;

  beforeAll(async () => {
    timeServer = await startTimeServer(host().address.replace(/\d+$/, "1"));
    await prepareForSystem(host(), place());
    await host().must("for port in 80 9100; do systemd-run busybox httpd -f -p $port; done");
  });
  afterAll(() => void timeServer.close());

  defineApplyAndRepairTests(stage);

  test("rolls back an sshd change that would lock Conn3x out", async () => {
    const output = await configure({ sshd: { '["deploy"]': "[]" } }).run(
      1,
      "apply",
      "-auto-approve",
      "-step=sshd",
    );
    expect(output).toMatch(/rolled\s+back/);
    await check({ "sshd -T | tr A-Z a-z | grep 'allowusers deploy'": "allowusers deploy" });
  });

  test("the firewall restricts SSH to the controller in one apply", async () => {
    const allow = `ssh_from = ["${timeServer.address().address}"]\nallow`;
    await configure({ firewall: { allow } }).apply("-step=firewall");
    await check({ [connectFromOutside(22)]: /timed out/ });
    await configure({ firewall: { allow: allow.replace("[", '["anywhere", ') } }).apply("-step=firewall");
    await check({ [connectFromOutside(22)]: "open" });
  });

  defineUpgradeAndRemovalTests(stage);

  test("reboots the host in the reboot window only if a reboot is required", async () => {
    await configure({}, ["unattended_upgrades"]).apply();
    const before = await host().bootId();
    await host().must(
      "rm /run/reboot-required; touch /run/allow-reboot-window; systemctl start reboot-window",
    );
    await check({ "systemctl list-jobs --no-legend reboot.target": "" });
    expect(await host().bootId()).toBe(before);
    await host().exec("touch /run/reboot-required; systemctl start reboot-window");
    await expect
      .poll(
        () =>
          host()
            .bootId()
            .catch(() => before),
        { timeout: 120_000, interval: 500 },
      )
      .not.toBe(before);
  });
});
