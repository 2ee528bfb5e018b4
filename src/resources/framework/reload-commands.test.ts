import { expect, test } from "vitest";
import { isReloadCommand } from "./reload-commands.ts";

test.each([
  ["systemctl daemon-reload", true],
  ["/usr/bin/systemctl --user daemon-reload\n", true],
  ["nginx -t && sudo nginx -s reload", true],
  ["sysctl --system", true],
  ["", false],
  ["systemctl start migrate.service", false],
  ["systemctl daemon-reload; /opt/shop/migrate", false],
  ["systemctl reload $(/opt/shop/migrate)", false],
  ["nginx -t | /opt/shop/migrate", false],
  ["sysctl-migrate", false],
])("%j is only a test or reload: %s", (line, expected) => {
  expect(isReloadCommand(line)).toBe(expected);
});
