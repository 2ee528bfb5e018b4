import { describe, expect, test } from "vitest";
import { HostError } from "../../host/ssh/host-error.ts";
import {
  failureReason,
  hostError,
  hostWarning,
  isHostLevelDiagnostic,
  operationError,
  withPermissionAdvice,
} from "./host-diagnostics.ts";

describe("a host diagnostic", () => {
  test.each([
    ["web1:2201", "no answer", "web1:2201: no answer."],
    ["web1:2201", "no connection to web1 port 2201", "no connection to web1 port 2201."],
    ["[::1]:2201", "no connection to ::1 port 2201", "no connection to ::1 port 2201."],
    ["web1:2201", "the shell on web1:2201 ended", "the shell on web1:2201 ended."],
    ["web1:2201", "no connection to web1 port 2202", "web1:2201: no connection to web1 port 2202."],
  ])("names %s once: %s", (host, message, detail) => {
    expect(hostError(new HostError("unreachable", host, message)).detail).toBe(detail);
  });

  test("includes the advice and the consequences", () => {
    const lost = new HostError("lost", "web1", "web1 was lost", "Look there", true);
    expect(hostError(lost)).toMatchObject({
      severity: "error",
      detail: expect.stringMatching(/^web1 was lost\.\nLook there\.\nThe operation was in progress .*\.$/),
    });
    expect(hostWarning(lost)).toMatchObject({
      severity: "warning",
      detail: expect.stringContaining("stored"),
    });
  });

  test("is recognised as a host-level diagnostic", () => {
    const error = new HostError("login_refused", "web1", "web1 refused");
    expect(isHostLevelDiagnostic(hostWarning(error))).toBe(true);
    expect(isHostLevelDiagnostic({ code: "unknown-package" })).toBe(false);
  });
});

test("suggests checking the immutable attribute if a write is not permitted", () => {
  const refused = (message: string) => hostError(new HostError("write", "web1", message)).detail;
  expect(refused("web1: mv: cannot move: Operation not permitted")).toContain("chattr -i");
  expect(refused("web1: No space left on device")).not.toContain("chattr");
});

test.each([
  ["10.0.0.1", "restart the service web", ["  no"], "Could not restart the service web (exit status 1)"],
  ["[::1]:2201", "install it", [], "Could not install it (exit status 1)"],
  ["web1", "remove /a\nb", [], "Operation failed on the host"],
])(
  "gives a reason that does not depend on the detail for a failure on %s to %j",
  (host, purpose, output, reason) => {
    const error = operationError({ host, purpose, status: 1, output, advice: ["Look there."] });
    const reworded = { ...error, detail: "Reworded." };
    expect(failureReason(reworded)).toBe(reason);
  },
);

test("uses the summary as the reason for any other failure", () => {
  expect(failureReason(hostError(new HostError("unreachable", "web1", "no answer")))).toBe(
    "Host is unreachable",
  );
});

test.each([{ output: [] }, { output: ["  no"] }])(
  "extracts the reason from an error with the output $output",
  ({ output }) => {
    const error = operationError({
      host: "web1",
      purpose: "install it",
      status: 2,
      output,
      advice: ["Retry."],
    });
    expect(failureReason(error)).toBe("Could not install it (exit status 2)");
  },
);

test.each([
  ["deploy", false, "root", /\nThe operation ran as the login user\. .*set become = true/],
  ["root", true, "app", /\nThe operation ran as the become user\. .*change become_user/],
  ["deploy", true, "root", /denied\.$/],
  ["root", false, "app", /denied\.$/],
])(
  "advises on a permission error for %s with become = %s and become_user = %s",
  (user, become, becomeUser, detail) => {
    const error = hostError(new HostError("write", "web1", "mkdir: Permission denied"));
    expect(withPermissionAdvice({ user, become, becomeUser }, error).detail).toMatch(detail);
  },
);
