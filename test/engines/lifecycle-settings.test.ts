/** Compares the `lifecycle` settings of hand-written resources in the embedded engine with OpenTofu. The host is local. */
import { chmodSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const file = (name: string, lifecycle: string, path = name, more = "") => `resource "conn3x_file" "${name}" {
  path    = "\${path.cwd}/${path}.txt"
  content = "x"
  ssh = {
    address   = "a"
    transport = "local"
  }
  lifecycle {
    ${lifecycle}
  }
  ${more}
}
`;

const kept = "destroy = false";

const switched = (isOn: boolean) => `
${file("follower", "enabled = can(conn3x_file.switch.content)")}
${file("switch", `enabled = ${isOn}`)}
${file("disabled", `enabled = ${isOn}\n${kept}`)}
${file("replaced", `${kept}\nprevent_destroy = true\ncreate_before_destroy = true`, isOn ? "old" : "new")}
${file("late", isOn ? "" : kept)}
${file("revoked", isOn ? kept : "")}
${file("overruled", kept)}
${file("listed", "")}`;

const removals = `removed {
  from = conn3x_file.overruled
  lifecycle {
    destroy = true
  }
}
removed {
  from = conn3x_file.listed
}`;

describe.each(withTitles(findEngines().filter(({ name }) => name === "tofu")))(
  "%s",
  { timeout: 600_000 },
  (_, engine) => {
    function setUp() {
      const workspace = open(engine, {});
      return {
        workspace,
        apply: (runner: Runner, text: string, ...args: readonly string[]) =>
          applyWith(program, engine, workspace, runner)(text, 0, ...args),
        listFiles: () =>
          readdirSync(workspace.directory)
            .flatMap((name) => /^(.*)\.txt$/.exec(name)?.[1] ?? [])
            .sort()
            .join(" "),
        readState: () => readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8"),
      };
    }

    test.for([
      ["embedded", "driven"],
      ["driven", "embedded"],
    ] as const)(
      "applies enabled and destroy = false as %s, and the state keeps the setting for %s",
      async ([first, second]) => {
        const { apply, listFiles, readState } = setUp();
        await apply(first, switched(true));
        expect(listFiles()).toBe("disabled follower late listed old overruled revoked switch");
        expect(await apply(first, switched(false))).toMatch(/old\s+object\s+stays[^(]*\(destroy\s+=\s+false/);
        expect(listFiles()).toBe("disabled late listed new old overruled revoked");
        await apply(second, removals);
        expect(listFiles()).toBe("disabled late listed new old");
        expect(JSON.parse(readState()).resources).toEqual([]);
      },
    );

    test.for(["embedded", "driven"] as const)(
      "%s: a destroy that leaves an object behind succeeds",
      async (runner) => {
        const { apply, listFiles } = setUp();
        await apply("embedded", file("a", kept));
        expect(await apply(runner, file("a", kept), "-destroy")).toContain("1 left on the host");
        expect(listFiles()).toBe("a");
      },
    );

    test("passes the features that only OpenTofu has on to it", async () => {
      const { apply, listFiles } = setUp();
      await apply(
        "driven",
        `language {}
variable "protected" {
  const   = true
  default = true
}
${file("a", "prevent_destroy = var.protected")}`,
      );
      expect(listFiles()).toBe("a");
    });

    test("keeps the revision after an outside edit of content that drift.ignore lists", async () => {
      const { workspace, apply, readState } = setUp();
      // The content of a private file would not be read.
      chmodSync(workspace.directory, 0o755);
      const text = file("a", "ignore_changes = [content]", "a", 'drift {\nignore = ["content"]\n}');
      const readAttributes = () => JSON.parse(readState()).resources[0].instances[0].attributes;
      await apply("embedded", text);
      const { revision } = readAttributes();
      workspace.write("a.txt", "edited");
      await apply("plain", text);
      expect(readAttributes()).toMatchObject({ revision, content: "edited" });
    });
  },
);
