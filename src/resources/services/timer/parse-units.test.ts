import { expect, test } from "vitest";
import { parseUnits } from "./parse-units.ts";
import { renderUnits, splitUnits } from "./units.ts";

test("recovers every setting from the units of a timer step", () => {
  const settings = {
    command: 'echo "$HOME" $$ 100%\ndate +%a',
    description: "50% of the backup",
    on_calendar: "Mon..Fri 02:30",
    on_boot: "5min",
    interval: "1h",
    randomized_delay: "30s",
    persistent: true,
    user: "backup",
    cwd: "/srv/a b",
    environment: { A: 'x="1" %n', B: "" },
  };
  const [timer, service] = splitUnits(renderUnits({ ...settings, name: "backup" }));
  expect(parseUnits("backup", timer!, service!)).toEqual(settings);
});

test("uses the command line of a hand-written service as the command", () => {
  const service = "[Service]\nEnvironment=A=b\nExecStart=/usr/sbin/logrotate /etc/logrotate.conf\n";
  expect(parseUnits("logrotate", "[Timer]\nOnCalendar=daily\nPersistent=yes\n", service)).toMatchObject({
    command: "/usr/sbin/logrotate /etc/logrotate.conf",
    on_calendar: "daily",
    persistent: true,
    environment: { A: "b" },
  });
});
