import { valueContract } from "../file-parts.ts";

const common = valueContract("yaml_value", "log:\n  level: first\n");

export const contract: typeof common = {
  ...common,
  invalid: [...common.invalid, [{ document: -1 }, "document"]],
};
