import { expect, test } from "vitest";
import { checkCron } from "./check-cron.ts";

test.each(["0 6 * * MON-FRI", "0 6 1 * *", "@daily", "CRON_TZ=Europe/Paris 30 4 * * 0"])(
  "accepts %s",
  (cron) => expect(checkCron(cron)).toBeUndefined(),
);

test.each([
  ["0 0 6 * * *", "five fields"],
  ["0 6 1 * MON", "both the day of the month and the day of the week"],
])("rejects %s", (cron, reason) => expect(checkCron(cron)).toContain(reason));
