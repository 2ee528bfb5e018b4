import { expect, test } from "vitest";
import { warnOfIgnoredName } from "./ignored-names.ts";

test.each([
  ["/etc/sudoers.d", "app", "app.conf"],
  ["/etc/sudoers.d", "10-app", "app~"],
  ["/etc/cron.d", "app_1", "app.cron"],
  ["/etc/cron.daily", "backup", "backup.sh"],
  ["/etc/apt/sources.list.d", "app.sources", "app"],
  ["/etc/apt/preferences.d", "app.pref", "app.conf"],
  ["/etc/apt/apt.conf.d", "20app", "20app.cfg"],
  ["/etc/profile.d", "app.sh", "app"],
  ["/etc/sysctl.d", "app.conf", "99-app"],
  ["/etc/security/limits.d", "app.conf", "app"],
  ["/etc/ssh/sshd_config.d", "app.conf", "app.cfg"],
  ["/etc/systemd/system/a.service.d", "app.conf", "override"],
  ["/etc/systemd/journald.conf.d", "app.conf", "app"],
])("in %s, accepts %s and warns of %s", (directory, accepted, ignored) => {
  expect(warnOfIgnoredName(`${directory}/${accepted}`)).toEqual([]);
  expect(warnOfIgnoredName(`${directory}/${ignored}`)).toMatchObject([{ code: "file-name-ignored" }]);
  expect(warnOfIgnoredName(`/srv${directory}/${ignored}`)).toEqual([]);
});
