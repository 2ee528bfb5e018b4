/** @module The limits of templates and the interface for callers. `test/differential/jinja` compares results with Ansible. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import {
  evaluateString,
  evaluateVariable,
  JinjaError,
  type JinjaValue,
  LazyMapping,
  renderTemplateFile,
  scanString,
  scanTemplateFile,
  splitTemplate,
} from "./index.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-jinja-"));
const role = join(root, "role");
mkdirSync(join(role, ".git"), { recursive: true });
writeFileSync(join(root, "outside"), "private");
writeFileSync(join(role, ".git/config"), "private");
writeFileSync(join(role, "part.j2"), "{{ item }} {{ port }}\n{{ missing.key }}");
writeFileSync(join(role, "cycle.j2"), "{% extends 'cycle.j2' %}");
symlinkSync("../outside", join(role, "link"));
symlinkSync("..", join(role, "parent"));
afterAll(() => rmSync(root, { recursive: true }));

const secret = "s3cr3t";
const values = new Map<string, JinjaValue>([
  ["secret", secret],
  ["port", 80n],
]);
const options = { variables: (name: string) => values.get(name), searchPath: [role] };

function catchError(run: () => unknown): JinjaError {
  try {
    run();
  } catch (error) {
    if (error instanceof JinjaError) return error;
    throw error;
  }
  throw new Error("The evaluation did not fail.");
}

function writeTemplate(name: string, source: string): string {
  writeFileSync(join(role, name), source);
  return join(role, name);
}

describe("errors", () => {
  it("names an undefined variable with the file and line of its use", () => {
    const path = writeTemplate(
      "main.j2",
      "#jinja2: lstrip_blocks: True\n{% for item in [1] %}\n{% include 'part.j2' %}{% endfor %}",
    );
    expect(catchError(() => renderTemplateFile(path, options))).toMatchObject({
      kind: "undefined",
      message: `${role}/part.j2:2: The variable "missing" is undefined.`,
    });
  });

  it("counts the header, comments and trimmed whitespace in line numbers", () => {
    const path = writeTemplate(
      "lines.j2",
      "#jinja2: lstrip_blocks: True\n{# a\n#}\n{%- if true -%}\n\n{{ port\n| nope }}{% endif %}",
    );
    expect(catchError(() => renderTemplateFile(path, options))).toMatchObject({
      kind: "unsupported",
      file: path,
      line: 7,
    });
  });

  it.each([
    "{{ {}[secret] }}",
    "{{ {}.pop(secret) }}",
    "{{ secret | from_json }}",
    "{{ ('[' ~ secret) | from_yaml }}",
    "{{ 'a' | regex_search('(' ~ secret) }}",
    "{{ [{}] | map(attribute=secret) }}",
    "{{ [1] | map(secret) }}",
    "{{ 'a' | indent(**{secret: 1}) }}",
    "{{ missing | mandatory(secret) }}",
    "{{ lookup(secret) }}",
    "{{ lookup('file', secret) }}",
    "{{ lookup('file', secret * 100) }}",
    "{{ lookup('vars', secret) }}",
    "{% include secret %}",
    "{{ 1 s3cr3t }}",
    "{% s3cr3t %}",
  ])("does not quote a value in the error for %s", (source) => {
    expect(catchError(() => evaluateString(source, options)).message).not.toContain(secret);
  });

  it("passes the resolver's exception through default and defined", () => {
    const failure = new Error("not available");
    const variables = () => {
      throw failure;
    };
    for (const source of [
      "{{ a | default(1) }}",
      "{% if a is defined %}{% endif %}",
      "{% macro m() %}{{ a }}{% endmacro %}{{ m() | default(1) }}",
    ])
      expect(() => evaluateString(source, { variables })).toThrow(failure);
  });
});

describe("the sandbox", () => {
  it.each([
    "{% include '../outside' %}",
    "{% include 'link' ignore missing %}",
    "{% include 'parent/outside' %}",
    `{% include '${root}/outside' %}`,
    "{{ lookup('file', '../outside', errors='ignore') }}",
    "{{ lookup('file', '.git/config') }}",
    "{{ lookup('template', 'link') }}",
    `{{ lookup('file', '${root}/outside') }}`,
  ])("does not read a file outside the search path for %s", (source) => {
    const read: string[] = [];
    const readFile = (path: string) => {
      const content = readFileSync(path);
      read.push(path);
      return content;
    };
    expect(catchError(() => evaluateString(source, { ...options, readFile })).kind).toBe("file");
    expect(read).toEqual([]);
  });

  it.each([
    "{{ 'a' * 10 ** 9 }}",
    "{{ range(10 ** 9) | length }}",
    "{{ 9 ** (9 ** 9) }}",
    "{{ '%999999999d' % 1 }}",
    "{{ range(9999) | product(range(9999)) }}",
    // The loop uses up most of the budget cheaply, which keeps the test short.
    "{% for i in range(5) %}{% set s = 'a' * 30000000 %}{% endfor %}{{ ('a' * 40 ~ '!') is match('(a+)+$') }}",
    "{% set n = namespace(s='ab') %}{% for i in range(99) %}{% set n.s = n.s + n.s %}{% endfor %}",
    "{{ ['a' * 30000000] * 1000 }}",
    "{{ [{'a' * 30000000: 1}] * 1000 }}",
    "{{ [[{}] * 2000] * 2000 }}",
    "{% set l = [] | list %}{{ l.append(l) }}{{ l }}.",
    "{% macro m() %}{{ m() }}{% endmacro %}{{ m() }}",
    "{% macro m(a=m()) %}{% endmacro %}{{ m() }}",
    "{% for i in [1] recursive %}{{ loop([1]) }}{% endfor %}",
    "{% block a %}{{ self.a() }}{% endblock %}",
    "{% extends 'cycle.j2' %}",
    "{% set l = range(9999) %}{% for i in l %}{% for j in l %}{% endfor %}{% endfor %}",
    `{{ ${"(".repeat(5000)}1${")".repeat(5000)} }}`,
  ])("ends the runaway template %# with an error, and works afterwards", (source) => {
    expect(catchError(() => evaluateString(source, options)).kind).toBe("limit");
    expect(evaluateString("{% if port %}{{ port }}{% endif %}", options)).toBe(80n);
  });

  it("ends variables that refer to each other", () => {
    const variables = (): JinjaValue => evaluateVariable("{% if a %}{% endif %}", { variables });
    expect(catchError(variables).kind).toBe("limit");
  });

  it("does not evaluate a template in the value of a variable", () => {
    expect(
      evaluateString("{{ a }}{{ lookup('list', a) }}", {
        variables: (name) => (name === "a" ? "{{ 1 }}" : undefined),
      }),
    ).toBe("{{ 1 }}{{ 1 }}");
  });

  it("does not modify the caller's values", () => {
    const list = [1n];
    const dict = new Map([["list", list]]);
    expect(
      evaluateString("{{ d.list.append(2) }}{{ d.update(a=1) }}{{ d | length }}", { variables: () => dict }),
    ).toBe(2n);
    expect(dict).toEqual(new Map([["list", [1n]]]));
  });

  it("does not modify a caller's value that another template passes to a macro", () => {
    const list = [1n];
    writeTemplate("call.j2", "{{ f(list) }}");
    const source =
      "{% macro m(l) %}{{ l.append(2) }}{{ l }}{% endmacro %}{{ lookup('template', 'call.j2', template_vars={'f': m}) }}";
    const variables = (name: string) => (name === "list" ? list : undefined);
    expect(evaluateString(source, { ...options, variables })).toEqual([1n, 2n]);
    expect(list).toEqual([1n]);
  });
});

describe("lazy mappings", () => {
  const unordered = new LazyMapping(
    (needsOrder) => {
      if (needsOrder) throw new Error("The order is not known.");
      return ["b", "a"];
    },
    (key) => (key === "a" || key === "b" ? 1n : undefined),
  );
  const variables = () => unordered;

  it.each([
    "d.a",
    "'a' in d",
    "d | length",
    "d | sort",
    "d | dictsort",
    "d == d.a",
    "d | to_nice_json",
    "d | to_yaml",
  ])("does not need the order of the keys for %s", (source) =>
    expect(evaluateString(`{{ ${source} }}`, { variables })).toBeDefined(),
  );

  it.each(["d | list", "d | to_json", "d.items()"])("needs the order of the keys for %s", (source) =>
    expect(() => evaluateString(`{{ ${source} }}`, { variables })).toThrow("The order is not known."),
  );
});

describe("scanning", () => {
  it("lists the free variables and the files of a template and its includes", () => {
    const path = writeTemplate(
      "scan.j2",
      "{% set a = a %}{% for item in range(b) %}{% include 'part.j2' %}{% endfor %}{% if b %}{% set c = 1 %}{% endif %}{{ c }}",
    );
    expect(scanTemplateFile(path)).toMatchObject({
      variables: ["a", "b", "port", "missing", "c"],
      isComplete: true,
      files: [join(role, "part.j2")],
    });
  });

  it.each(["{% include a %}", "{{ lookup('vars', a) }}", "{{ vars[a] }}"])(
    "reports that the list for %s is incomplete",
    (source) => {
      expect(scanString(source).isComplete).toBe(false);
    },
  );

  it("lists unsupported filters, tests and lookups with their lines", () => {
    const { unsupported } = scanString("{{ a | nope }}\n{{ a | select('nope') }}\n{{ lookup('env', 'A') }}");
    expect(unsupported.map(({ line }) => line)).toEqual([1, 2, 3]);
  });

  it("splits a string into text, expressions and statements", () => {
    expect(splitTemplate("a {{- b }}{# c #}{% if d %}")).toMatchObject([
      { kind: "text", text: "a" },
      { kind: "expression", source: "b", expression: { kind: "name", name: "b" } },
      { kind: "statement", source: "if d" },
    ]);
  });
});
