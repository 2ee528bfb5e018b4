/**
 * @module The messages and methods of `proto/analyzer.proto`, which describes each field.
 */
import {
  bool,
  enumeration,
  field,
  strictMessage as message,
  repeated,
  string,
  strings,
} from "../../platform/grpc/protobuf.ts";

const rule = message({
  id: field(1, string),
  description: field(2, string),
  severity: field(3, enumeration),
  needsPlan: field(4, bool),
  help: field(5, string),
  deployment: field(6, bool),
});

/** Indexed by their values in the enum of `proto/analyzer.proto`. */
export const severities = ["error", "warning", "off"] as const;

const violation = message({
  rule: field(1, string),
  message: field(2, string),
  address: field(3, string),
  path: field(4, strings),
  undecided: field(5, bool),
});

const analysis = {
  request: message({ json: field(1, string), settingsJson: field(2, string), rules: field(3, strings) }),
  response: message({
    violations: field(
      1,
      repeated(() => violation),
    ),
  }),
};

const service = "/conn3x.analyzer.v1.Analyzer";

export const analyzerMethods = {
  getRules: {
    path: `${service}/GetRules`,
    request: message({}),
    response: message({
      rules: field(
        1,
        repeated(() => rule),
      ),
    }),
  },
  analyze: { path: `${service}/Analyze`, ...analysis },
  analyzeResource: { path: `${service}/AnalyzeResource`, ...analysis },
};
