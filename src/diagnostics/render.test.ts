import pico from "picocolors";
import { describe, expect, it } from "vitest";
import { at } from "../values/path.ts";
import { errorDiagnostic, warningDiagnostic } from "./diagnostic.ts";
import { renderDiagnostic } from "./render.ts";
import { SourceFile, type SourceRange } from "./source.ts";

const plain = { colors: pico.createColors(false), width: 78 };
const coloured = { colors: pico.createColors(true), width: 78 };

/** Returns the range between the markers `«` and `»`, which are removed from the source. */
function range(name: string, marked: string): SourceRange {
  const start = marked.indexOf("«");
  const end = marked.indexOf("»") - 1;
  return { file: new SourceFile(name, marked.replace("«", "").replace("»", "")), start, end };
}

const web = range("main.circuit.hcl", 'circuit "web" {\n  step "a" {\n    «fil» {}\n  }\n}\n');

describe("renderDiagnostic", () => {
  it("shows the summary, the source location and the detail", () => {
    const diagnostic = errorDiagnostic(
      "test-problem",
      "Unknown step kind",
      'There is no step kind "fil". Did you mean "file"?',
      {
        range: web,
      },
    );
    expect(renderDiagnostic(diagnostic, plain)).toBe(`
Error: Unknown step kind

  on main.circuit.hcl line 3, in circuit "web", step "a":
    3:     fil {}
           ^^^

There is no step kind "fil". Did you mean "file"?
`);
  });

  it("draws OpenTofu's box and underlines the range when colours are enabled", () => {
    const text = renderDiagnostic(
      errorDiagnostic("test-problem", "Bad", "Because.", { range: web }),
      coloured,
    );
    const red = (rule: string) => `\x1b[31m${rule}\x1b[39m`;
    expect(text.split("\n")).toEqual([
      red("╷"),
      `${red("│")} \x1b[1m\x1b[31mError: \x1b[39m\x1b[22m\x1b[1mBad\x1b[22m`,
      `${red("│")} `,
      `${red("│")}   on main.circuit.hcl line 3, in circuit "web", step "a":`,
      `${red("│")}     3:     \x1b[4mfil\x1b[24m {}`,
      `${red("│")} `,
      `${red("│")} Because.`,
      red("╵"),
      "",
    ]);
  });

  it("never breaks a line that starts with four spaces", () => {
    const key = `    [host]:22 ssh-ed25519 ${"A".repeat(60)} ${"B".repeat(60)}`;
    const text = renderDiagnostic(
      errorDiagnostic("test-problem", "Unknown key", `Add this line:\n${key}\nThen go on.`),
      plain,
    );
    expect(text).toContain(`Add this line:\n${key}\nThen go on.\n`);
  });

  it("shows the step, the host and the setting of an instance", () => {
    const diagnostic = errorDiagnostic("test-problem", "The disk is full", "", {
      address: 'conn3x_file.web__config["web1"]',
      stepName: "web / config on web1",
      attribute: at("content"),
      host: "web1",
    });
    expect(renderDiagnostic(diagnostic, plain)).toBe(`
Error: The disk is full

  with web / config on web1, setting content
`);
  });

  it("shows the name of a handler, and the address of a resource outside of circuits", () => {
    const handler = warningDiagnostic("test-problem", "W", "", {
      address: 'conn3x_service_action.web__reload["a"]',
      stepName: "web / reload on a",
    });
    expect(renderDiagnostic(handler, plain)).toContain("  with web / reload on a\n");
    const own = warningDiagnostic("test-problem", "W", "", { address: "conn3x_file.motd" });
    expect(renderDiagnostic(own, plain)).toContain("  with conn3x_file.motd\n");
  });

  it("truncates a long source line on both sides of the range", () => {
    const place = range("a.tf", `x = "${"a".repeat(200)}«bcd»${"e".repeat(200)}"\n`);
    const lines = renderDiagnostic(
      errorDiagnostic("test-problem", "Wide", "", { range: place }),
      plain,
    ).split("\n");
    const source = lines[4]!;
    expect(source.length).toBeLessThanOrEqual(78);
    expect(source).toMatch(/^ {4}1: …a+bcde+…$/);
    expect(lines[5]!.indexOf("^^^")).toBe(source.indexOf("bcd"));
  });

  it("aligns the pointer correctly after double-width characters", () => {
    const place = range("a.tf", 'x = "日本" «+» 1\n');
    const lines = renderDiagnostic(
      errorDiagnostic("test-problem", "Wide", "", { range: place }),
      plain,
    ).split("\n");
    // After the 7-column line number, the 9 characters of `x = "日本" ` occupy 11 columns.
    expect(lines[5]).toBe(`${" ".repeat(7 + 11)}^`);
  });

  it("shows the first lines of a long range", () => {
    const place = range("a.tf", "«a {\n  b\n  c\n  d\n  e\n}»\n");
    expect(renderDiagnostic(errorDiagnostic("test-problem", "Long", "", { range: place }), plain)).toBe(`
Error: Long

  on a.tf line 1, in a:
    1: a {
       ^^^
    2:   b
         ^
    3:   c
         ^
    4:   d
         ^
       …
`);
  });

  it("wraps paragraphs but not indented lines", () => {
    const long = `${"word ".repeat(20).trim()}.\n  ${"x".repeat(90)}`;
    const lines = renderDiagnostic(errorDiagnostic("test-problem", "W", long), plain).split("\n");
    expect(lines[3]).toBe("word ".repeat(15).trim());
    expect(lines[4]).toBe(`${"word ".repeat(5).trim()}.`);
    expect(lines[5]).toBe(`  ${"x".repeat(90)}`);
  });

  it("replaces terminal control characters", () => {
    const text = renderDiagnostic(
      errorDiagnostic("test-problem", "Answer \x1b[2J", "said\x07 \u202eabc"),
      plain,
    );
    expect(text).toBe("\nError: Answer ␛[2J\n\nsaid␇ �abc\n");
  });

  it("replaces invisible and bidirectional control characters", () => {
    const place = range("main.tf", 'a = «"x\u200fy\u2028z\u061c\u200b\ufeff"»\n');
    const lines = renderDiagnostic(errorDiagnostic("test-problem", "Odd", "", { range: place }), plain).split(
      "\n",
    );
    expect(lines[4]).toBe('    1: a = "x�y�z���"');
  });

  it("limits the number of combining marks on one character", () => {
    const place = range("main.tf", `a = «"x${"\u0301".repeat(3000)}"»\n`);
    const lines = renderDiagnostic(
      errorDiagnostic("test-problem", "Marks", "", { range: place }),
      plain,
    ).split("\n");
    expect(lines[4]).toBe(`    1: a = "x${"\u0301".repeat(30)}�"`);
    const thai = errorDiagnostic("test-problem", "Thai", "ที่นี่ नमस्ते שָׁלוֹם");
    expect(renderDiagnostic(thai, plain)).toContain("ที่นี่ नमस्ते שָׁלוֹם");
  });

  it("elides the middle of very long names", () => {
    const name = "n".repeat(10_000);
    const place = range("main.tf", `step "${name}" {\n  «${name}» = 1\n}\n`);
    const problem = errorDiagnostic("test-problem", `Unknown argument "${name}"`, `"${name}" is none.`, {
      range: place,
    });
    for (const width of [1, 20, 78, 500]) {
      const text = renderDiagnostic(problem, { ...plain, width });
      expect(text.length).toBeLessThan(4500);
      expect(text).toContain(`Unknown argument "nnn`);
      expect(text).toMatch(/n…n+"\s+is\s+none/);
      expect(text).not.toContain("……");
    }
  });

  it("does not shorten a long public key", () => {
    const key = "A".repeat(1400);
    expect(renderDiagnostic(errorDiagnostic("test-problem", "Key", `It is ${key}.`), plain)).toContain(key);
  });
});
