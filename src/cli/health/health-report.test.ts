import { expect, test } from "vitest";
import { healthMetrics } from "./health-metrics.ts";
import { HealthReport } from "./health-report.ts";
import { healthText } from "./health-text.ts";

const coverage = { read_hosts: ["a", "b"], unread_hosts: [] };

test("prints one row for certificates that expire on the same day, and keeps their times in the metrics", () => {
  const report = new HealthReport();
  const finding = {
    check: "certificate",
    name: "/c.crt",
    detail: "expires 1970-01-01",
    remedy: "Renew",
  } as const;
  report.add("a", { findings: [{ ...finding, expires: "1970-01-01T00:00:09.000Z" }], unchecked: [] });
  report.add("b", { findings: [{ ...finding, expires: "1970-01-01T00:00:07.000Z" }], unchecked: [] });
  const summary = report.summarize(coverage, []);
  expect(healthText(summary).match(/^certificate +\S+/gm)).toEqual([expect.stringMatching(/ a,b$/)]);
  const metrics = healthMetrics(summary, "default", false);
  expect(metrics).toContain('host="a",path="/c.crt"} 9\n');
  expect(metrics).toContain('host="b",path="/c.crt"} 7\n');
});

test("notes a skipped check, and prints no series for it", () => {
  const summary = new HealthReport().summarize(coverage, ["certificate"]);
  expect(healthText(summary)).toContain("The certificate check needs a state");
  expect(healthText(summary)).not.toContain("incomplete");
  expect(healthMetrics(summary, "default", false)).not.toContain('check="certificate"');
});
