/** Checks that edits converge through a real plan and apply. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("effects of file edits", () => {
  const { host, apply, again, driver, object, settled, cat, planProblems } = createKindFixture();
  const path = "/srv/effects";
  const write = (text: string) => host().must(`printf %s '${text}' >${path}`);

  test("replaces all matches of a pattern that does not match the new line", async () => {
    await write("replace 1\nreplace 2\nk=2\n");
    const { diagnostics } = await apply("line", { path, regexp: "replace", line: "k=2" });
    expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    expect(await cat(path)).toBe("k=2\nk=2\nk=2\n");
  });

  test("rejects a backreference that would grow the line in every apply", async () => {
    await write("k=1\n");
    const problems = await planProblems("line", { path, regexp: "^k=(.*)", line: "k=\\1 x", backrefs: true });
    expect(problems).toMatchObject([{ severity: "error", summary: "Cannot edit the file" }]);
  });

  test("adds a key after a block that ends with a value of two lines", async () => {
    const content = "action = a[name=x]\n  b[name=y]\n";
    await write("[s]\n");
    const block = await settled("block", { path, name: "b", content });
    const before = await cat(path);
    await settled("ini", { path, section: "s", key: "k", value: "1" });
    expect(await cat(path)).toBe(`${before}k = 1\n`);
    expect(await again("block", { path, name: "b", content }, block)).toBe("none");
  });

  test("keeps the ID for the first YAML document and replaces the value for another one", async () => {
    await write("x: 1\n");
    const settings = { path, key: ["a"], value: 1 };
    const first = await settled("yaml_value", settings);
    await host().must(`printf -- '---\\ny: 1\\n' >>${path}`);
    const same = await settled(
      "yaml_value",
      { ...settings, document: 0 },
      await driver("yaml_value").read(first),
    );
    expect([first, same].map((one) => object(one).id)).toEqual([`${path}:a`, `${path}:a`]);
    expect(await cat(path)).toBe("x: 1\na: 1\n---\ny: 1\n");
    await settled("yaml_value", { ...settings, document: 1 }, same);
    expect(await cat(path)).toBe("x: 1\n---\ny: 1\na: 1\n");
  });
});
