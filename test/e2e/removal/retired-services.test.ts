/** Tests that `on_host_removed = "retire"` stops the services of a removed host, except for those that it needs. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "../circuits/server-project.ts";

const steps = `on_host_removed = "retire"
step "service" {
  for_each = toset(["lab-web", "ssh"])
  service {
    name    = each.key
    running = true
    enabled = true
  }
}`;

describeLab("a retired host", () => {
  const lab = labHosts(2);

  test("stops and disables an adopted service, but not SSH", async () => {
    const [old, successor] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    await old.must("systemctl enable --now lab-web");
    project.configure(steps, [old]);
    await project.apply();

    project.configure(steps, [successor]);
    await project.apply();
    await project.expectSettled();
    const describeServices = "systemctl is-active lab-web ssh; systemctl is-enabled lab-web ssh; :";
    expect(await old.must(describeServices)).toBe("inactive\nactive\ndisabled\nenabled\n");
    expect(await successor.must(describeServices)).toBe("active\nactive\nenabled\nenabled\n");
  });
});
