import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, narrowerMask } from "./manager-suite.ts";
import { type Edit, replace } from "./network-fixture.ts";

describeLab("a handler that the host cannot repeat", () => {
  const { write, runCommand, expectKept } = createManagerFixture("systemd-networkd");

  test("warns if the only handler is disabled", async () => {
    write((example) => replace('handler "load" {', "$&\nwhen = false")(narrowerMask(example)));
    expect(await runCommand(0, ["plan", "-json"])).toContain("access-not-verified");
  });

  test.each([
    ["run_on", replace('handler "load" {', '$&\nrun_on = "web1"')],
    ["a secret", replace("    run =", 'secret_environment = { TOKEN = "correct horse" }\n$&')],
    ["standard input", replace("    run =", 'stdin = "correct horse"\n$&')],
  ])("fails the plan if it has %s, unless it opts out", async (_, add) => {
    const edit: Edit = (example) => add(narrowerMask(example));
    write(edit);
    expect(await runCommand(1, ["plan", "-json"])).toContain("handler-not-repeatable");
    await expectKept((example) => replace("    run =", "rollback_timeout = 0\n$&")(edit(example)), "/26");
  });
});
