/**
 * @module The rule `cron-without-mailto`.
 */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { contentOf, isSet, isWanted, settingOf } from "./instance.ts";
import { exampleStep, type ShippedRule } from "./rule.ts";

const job = { name: '"backup"', schedule: '"@daily"', command: '"/usr/local/bin/backup"' };

export const cronWithoutMailto: ShippedRule = {
  id: "cron-without-mailto",
  description: "Nobody hears when a cron job fails",
  severity: "warning",
  help:
    "cron mails a job's output to its user on the host, where nobody reads it. Set `MAILTO` (empty, to say that no mail is wanted), " +
    "or use a `timer`, whose failures systemd records. `/etc/crontab` and files in `/etc/cron.d` count too; jobs in a user's `crontab`, which take no `environment`, do not.",
  example: {
    wrong: exampleStep("backup", "cron", job),
    right: exampleStep("backup", "cron", { ...job, environment: '{ MAILTO = "ops@example.com" }' }),
  },
  *analyzeResource(resource) {
    const { environment, enabled } = resource.change.after ?? {};
    if (isWanted(resource, "cron") && enabled !== false && !isSet(resource, "crontab")) {
      const unknown = asObject(asObject(resource.change.after_unknown).environment);
      const isMissing = isJsonObject(environment) && (environment.MAILTO ?? unknown.MAILTO) === undefined;
      if (isMissing || !isSet(resource, "environment"))
        yield { message: 'Its output goes to a mailbox on the host. Add environment = { MAILTO = "…" }.' };
    }
    if (isWanted(resource, "file") && /^\/etc\/cron(?:tab$|\.d\/)/.test(settingOf(resource, "path") ?? "")) {
      const text = contentOf(resource, "content");
      if (/^[ \t]*[\d*@]/m.test(text) && !/^[ \t]*(?:MAILTO\s*=|…)/m.test(text))
        yield {
          path: ["content"],
          message: "The output of its jobs goes to a mailbox on the host. Add a line MAILTO=….",
        };
    }
  },
};
