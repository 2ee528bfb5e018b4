/** Tests how `moved` blocks in a circuit are lowered to moves between resource addresses. */
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { formatAddress } from "../../values/address.ts";
import { emitHcl } from "../emit/hcl.ts";
import type { ResourceOrModuleAddress } from "../model.ts";
import { compileFiles } from "../testing/compile-files.ts";

const circuit = (moved: string) => `variable "sites" {
  default = ["x"]
}

circuit "web" {
  hosts = { new = "10.0.1.5" }

  step "config" {
    file {
      path    = "/etc/a"
      content = "x"
    }
    notify = [handler.reload]
  }

  step "sites" {
    for_each = toset(["a", "b"])
    directory {
      path = "/srv/\${each.key}"
    }
  }

  step "more" {
    for_each = toset(var.sites)
    directory {
      path = "/opt/\${each.key}"
    }
  }

  handler "reload" {
    service {
      name   = "nginx"
      action = "reload"
    }
  }

  moved {
    ${moved}
  }
}
`;

const compiled = (moved: string) => {
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", circuit(moved))], {
    directory: ".",
    kinds,
  });
  expect(configuration.diagnostics).toEqual([]);
  return configuration;
};

const text = ({ modules, resource }: ResourceOrModuleAddress): string =>
  formatAddress({ modules, ...resource! });
const moves = (moved: string) =>
  compiled(moved).moved.map(({ from, to, hosts }) => [
    text(from),
    text(to),
    ...(hosts === undefined ? [] : [hosts]),
  ]);

test("moves all resources of a renamed circuit", () => {
  expect(moves("from = circuit.old\n    to = circuit.web")).toEqual([
    ["conn3x_file.old__config", "conn3x_file.web__config"],
    ["conn3x_directory.old__sites", "conn3x_directory.web__sites"],
    ["conn3x_directory.old__more", "conn3x_directory.web__more"],
    ["conn3x_service_action.old__reload", "conn3x_service_action.web__reload"],
  ]);
});

test("moves all instances on a renamed host", () => {
  const expected = [
    ['conn3x_file.web__config["old.one"]', 'conn3x_file.web__config["new"]'],
    ['conn3x_directory.web__sites["old.one/a"]', 'conn3x_directory.web__sites["new/a"]'],
    ['conn3x_directory.web__sites["old.one/b"]', 'conn3x_directory.web__sites["new/b"]'],
    ["conn3x_directory.web__more", "conn3x_directory.web__more", { from: "old.one", to: "new" }],
    ['conn3x_service_action.web__reload["old.one"]', 'conn3x_service_action.web__reload["new"]'],
  ];
  expect(moves('from = host["old.one"]\n    to = host.new')).toEqual(expected);
});

test("emits moved blocks for literal keys", () => {
  const configuration = compiled('from = host["old.one"]\n    to = host.new');
  const [output] = [...emitHcl(configuration).values()];
  const blocks = output!.match(/moved \{[^}]*\}/g) ?? [];
  expect(blocks.map((block) => block.replace(/\s+/g, " "))).toEqual([
    'moved { from = conn3x_file.web__config["old.one"] to = conn3x_file.web__config["new"] }',
    'moved { from = conn3x_directory.web__sites["old.one/a"] to = conn3x_directory.web__sites["new/a"] }',
    'moved { from = conn3x_directory.web__sites["old.one/b"] to = conn3x_directory.web__sites["new/b"] }',
    'moved { from = conn3x_service_action.web__reload["old.one"] to = conn3x_service_action.web__reload["new"] }',
  ]);
});

test("chains several former names so that the last move leads to the current name", () => {
  const several = [
    "from = circuit.old\n    to = circuit.web",
    "from = step.x\n    to = step.config",
    "from = step.y\n    to = step.config",
    "from = host.h1\n    to = host.new",
    "from = host.h2\n    to = host.new",
  ];
  const found = moves(several.join("\n  }\n\n  moved {\n    ")).filter(([from]) =>
    (from as string).startsWith("conn3x_file."),
  );
  expect(found).toEqual([
    ["conn3x_file.old__x", "conn3x_file.old__y"],
    ["conn3x_file.old__y", "conn3x_file.old__config"],
    ["conn3x_file.old__config", "conn3x_file.web__x"],
    ["conn3x_file.web__x", "conn3x_file.web__y"],
    ["conn3x_file.web__y", "conn3x_file.web__config"],
    ['conn3x_file.web__config["h1"]', 'conn3x_file.web__config["h2"]'],
    ['conn3x_file.web__config["h2"]', 'conn3x_file.web__config["new"]'],
  ]);
});
