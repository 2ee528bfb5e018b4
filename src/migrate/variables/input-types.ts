import { type Expr, literalValue, type StaticType } from "../expression/expr.ts";
import type { Role } from "../project/role.ts";

/**
 * Chooses the type of a role's variable from its default. Ansible's variables have no types, so the result is `any` if
 * the role gives a reason to expect values that a type would reject or convert.
 */
export function inferInputType(role: Role, name: string, sample: Expr): StaticType {
  const text = `${role.yamlText}\n${role.templateText}`;
  const isFollowedBy = (pattern: string) => new RegExp(String.raw`\b${name}\s*${pattern}`).test(text);
  if (sample.nullable || !/^\w+$/.test(name)) return "any";
  if (
    isFollowedBy(
      String.raw`(is\s+(not\s+)?(string|number|integer|float|boolean|iterable|sequence|mapping|sameas)|\|\s*type_debug)`,
    )
  )
    return "any";
  switch (sample.type) {
    case "string": {
      // A boolean would be printed as "true" instead of "True", and a package name may also be a list.
      const isOpen =
        /^(|yes|no|on|off|true|false)$/i.test(String(literalValue(sample))) ||
        /(package|pkg)s?(_name)?$/.test(name);
      const isCondition = new RegExp(
        String.raw`\b(if|not|and|or|when:)\s+${name}\s*(-?%\}|$|and\b|or\b)`,
        "m",
      ).test(text);
      return isOpen || isCondition || isFollowedBy(String.raw`( [<>*/-] |[=!]=\s*(\d|[Tt]rue|[Ff]alse))`)
        ? "any"
        : "string";
    }
    case "bool": {
      const isPrinted = new RegExp(String.raw`\{\{-?\s*${name}\s*(-?\}\}|\|(?!\s*(bool|ternary)))`).test(
        role.templateText,
      );
      return isPrinted || isFollowedBy(String.raw`([=!]=\s*["'\d]|\s(not\s+)?in\b|\|\s*length)`)
        ? "any"
        : "bool";
    }
    case "number":
      // Other numbers often accept a unit or a word, such as "1h" or "auto".
      return /(^|_)(port|uid|gid|count|retries|keep)$/.test(name) ? "number" : "any";
    default:
      return sample.type === "list" && sample.element === "string" ? "list" : "any";
  }
}
