/** @module The `cron-without-mailto` rule reports cron jobs that do not set `MAILTO`. */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { getStringSetting, getUncommentedText, isPresentResource, isSet } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const job = { name: '"backup"', schedule: '"@daily"', command: '"/usr/local/bin/backup"' };

export const cronWithoutMailto: BuiltInRule = {
  id: "cron-without-mailto",
  description: "Cron job failures go unnoticed",
  severity: "warning",
  help:
    "By default, cron mails a job's output to a local mailbox on the host, which is rarely read. Set `MAILTO` to an address, or to an empty string to disable the mail. " +
    "Alternatively, use a `timer` step, because systemd records its failures. The rule also checks `/etc/crontab` and files in `/etc/cron.d`. It skips jobs in a user's crontab, because those jobs do not support the `environment` setting.",
  example: {
    wrong: exampleStep("backup", "cron", job),
    right: exampleStep("backup", "cron", { ...job, environment: '{ MAILTO = "ops@example.com" }' }),
  },
  *analyzeResource(resource) {
    const { environment, enabled } = resource.change.after ?? {};
    if (isPresentResource(resource, "cron") && enabled !== false && !isSet(resource, "crontab")) {
      const unknown = asObject(asObject(resource.change.after_unknown).environment);
      const isMissing = isJsonObject(environment) && (environment.MAILTO ?? unknown.MAILTO) === undefined;
      if (isMissing || !isSet(resource, "environment"))
        yield {
          message:
            'The job output is sent to a local mailbox on the host. Add environment = { MAILTO = "…" }.',
        };
    }
    if (
      isPresentResource(resource, "file") &&
      /^\/etc\/cron(?:tab$|\.d\/)/.test(getStringSetting(resource, "path") ?? "")
    ) {
      const text = getUncommentedText(resource, "content");
      if (/^[ \t]*[\d*@]/m.test(text) && !/^[ \t]*(?:MAILTO\s*=|\u2026)/m.test(text))
        yield {
          path: ["content"],
          message:
            "The output of the jobs in this file is sent to a local mailbox on the host. Add a MAILTO=… line.",
        };
    }
  },
};
