import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("the newest shadow-utils", () => {
  const { lab, apply, problem } = createKindFixture();
  lab.useProfile("unstable");

  test("names the missing minimum password age, and accepts the other limits", async () => {
    const user = { name: "aged", password_max_days: 90 };
    expect(problem(await apply("user", { ...user, password_min_days: 1 }))).toContain(
      "Remove password_min_days",
    );
    expect((await apply("user", user)).diagnostics).toEqual([]);
    expect(await lab.hosts[0].must("getent shadow aged | cut -d: -f5")).toBe("90\n");
  });
});
