import { describe, expect, it } from "vitest";
import { enclosingBlocks } from "./enclosing-blocks.ts";
import { SourceFile } from "./source.ts";

/** Returns the enclosing blocks at the marker `§`, which is removed from the source first. */
function blocksAtMarker(marked: string): string[] {
  const offset = marked.indexOf("§");
  return enclosingBlocks(new SourceFile("a.tf", marked.replace("§", "")), offset);
}

describe("enclosingBlocks", () => {
  it("lists the blocks that enclose an offset, outermost first", () => {
    expect(
      blocksAtMarker('circuit "web" {\n  step "a" {\n    file {\n      pa§th = 1\n    }\n  }\n}\n'),
    ).toEqual(['circuit "web"', 'step "a"', "file"]);
  });

  it("counts a block's own header and closing brace as inside it", () => {
    expect(blocksAtMarker('variable "x" {}\n§output "y" {\n}\n')).toEqual(['output "y"']);
    expect(blocksAtMarker('output "y" {\n§}\n')).toEqual(['output "y"']);
    expect(blocksAtMarker('output "y" {\n}§\n')).toEqual([]);
  });

  it("omits blocks that end before the offset", () => {
    expect(blocksAtMarker('circuit "web" {\n  ssh { user = "x" }\n  ho§sts = {}\n}\n')).toEqual([
      'circuit "web"',
    ]);
  });

  it("does not mistake an object for a block", () => {
    expect(blocksAtMarker("locals {\n  a = {\n    b = §1\n  }\n}\n")).toEqual(["locals"]);
  });

  it("ignores braces in strings, templates, comments and heredocs", () => {
    expect(
      blocksAtMarker(
        `locals {\n  a = "} \${ f("}", { x = "}" }) } }"\n  # }\n  /* } */\n  // }\n  b = §1\n}\n`,
      ),
    ).toEqual(["locals"]);
    expect(blocksAtMarker("locals {\n  a = <<-EOT\n    }\n    }}\n  EOT\n  b = §1\n}\n")).toEqual(["locals"]);
    expect(blocksAtMarker('locals {\n  a = "$${ %%{"\n}\nvariable "x" {\n  §\n}\n')).toEqual([
      'variable "x"',
    ]);
  });

  it("finds the blocks in a file with syntax errors", () => {
    expect(blocksAtMarker('circuit "web" {\n  step "a" {\n    x = "never closed\n    §\n')).toEqual([
      'circuit "web"',
      'step "a"',
    ]);
  });
});
