/** @module Implements `yamlencode` and `yamldecode`. */

import { dynamicType, stringType } from "../../../values/type.ts";
import { stringValue } from "../../../values/value.ts";
import type { EagerFunction } from "../function-definition.ts";
import { parameter, stringArgument } from "./arguments.ts";
import { reuseLargeResults } from "./reuse-large-results.ts";
import { decodeYaml } from "./yaml-decode.ts";
import { encodeYaml } from "./yaml-encode.ts";

const decodeYamlOnce = reuseLargeResults(decodeYaml);

export const yamlFunctions: readonly EagerFunction[] = [
  {
    name: "yamlencode",
    params: [parameter("value", dynamicType, { allowNull: true })],
    returnType: stringType,
    call: ([value]) => stringValue(encodeYaml(value!)),
  },
  {
    name: "yamldecode",
    params: [parameter("src", stringType)],
    returnType: dynamicType,
    call: ([source]) => decodeYamlOnce(stringArgument(source)),
  },
];
