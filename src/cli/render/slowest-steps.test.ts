import { expect, test } from "vitest";
import { renderSlowestSteps } from "./slowest-steps.ts";

const instance = (member: string, host: string, duration?: number) => ({
  address: `conn3x_command.web__${member}["${host}"]`,
  circuit: "web",
  member,
  host,
  duration,
});

const render = (instances: readonly ReturnType<typeof instance>[], elapsed: number): string =>
  renderSlowestSteps(instances, ({ duration }) => duration, elapsed);

test("lists each slow step once, with its slowest host", () => {
  const instances = [
    instance("quick", "web1", 200),
    instance("build", "web1", 4000),
    instance("migrate", "web1", 2000),
    instance("migrate", "web2", 75_000),
    instance("skipped", "web1"),
  ];
  expect(render(instances, 80_000)).toBe(
    "\nSlowest steps of 1m20s:\n   1m15s  web / migrate on web2\n    4.0s  web / build on web1\n",
  );
});

test("lists at most five steps, and none after a short apply", () => {
  const instances = Array.from({ length: 9 }, (_, i) => instance(`step${i}`, "web1", 2000));
  expect(render(instances, 60_000).match(/ on web1/g)).toHaveLength(5);
  expect(render(instances, 59_000)).toBe("");
});
