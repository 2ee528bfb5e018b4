import { type Expr, hcl, list, literal, reference, template } from "../expression/expr.ts";
import { and, equals, or } from "../expression/logic.ts";
import type { Frame } from "../frame.ts";
import { createMember } from "../steps/add-member.ts";
import { factsSource } from "../variables/special-variables.ts";

/** Starts a translated play with steps that fail on a host for which it lacks tasks or values. */
export function assertAssumptions(frame: Frame): void {
  const { run, play, body } = frame;
  const prepend = (name: string, condition: Expr, message: Expr) => {
    const member = createMember(frame, play.play.node, "assert", { condition, message }, name);
    member.options.set("tags", list(["always"]));
    body.unit.members.unshift(member);
  };
  const hosts = play.hostNames.map((name) => run.inventory!.hosts.get(name)!);
  const fixed = [...body.fixed].filter((name) => !hosts.some(({ vars }) => name in vars)).sort();
  if (fixed.length > 0) {
    const ignored = body.unit.defineLocal(
      "ignored_variables",
      hcl("list")`setintersection(keys(host.vars), ${list(fixed)})`,
      [" These variables of roles became constants, because no host set them during the migration."],
    );
    prepend(
      "fixed_variables",
      hcl("bool")`length(${ignored}) == 0`,
      template(
        "The steps ignore ",
        hcl("string")`join(", ", ${ignored})`,
        " in the inventory. Run the migration again.",
      ),
    );
  }
  if (run.systems.length === 0) return;
  const systems = run.systems.map((facts) => {
    const version = facts.has("distribution_version") ? "distribution_version" : "distribution_major_version";
    return [...facts].filter(([name]) => name === "distribution" || name === version);
  });
  const names = systems.map((facts) => facts.map(([, value]) => value).join(" ")).join(", ");
  const test = ([name, value]: [string, string]) => equals(reference(`${factsSource}.${name}`), value);
  prepend(
    "operating_system",
    or(...systems.map((facts) => and(...facts.map(test)))),
    literal(`The steps support only ${names}. Run the migration again, and add this host's system to -os.`),
  );
}
