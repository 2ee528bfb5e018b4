/** @module Collects the arguments and nested blocks that the readers in this folder accept. */
import { circuitCallArguments } from "../calls/check-module-calls.ts";
import { topLevelTypes } from "../source/unsupported-blocks.ts";
import { circuitRules } from "./circuit.ts";
import { conditionArguments, lifecycleArguments, lifecycleBlocks } from "./conditions.ts";
import { fleetRules, temporalRules } from "./fleet.ts";
import { handlerArguments, handlerBlocks } from "./handler.ts";
import { rolloutSettings } from "./host-execution-settings.ts";
import { actionRules, maintenanceRules } from "./maintenance.ts";
import { outputRules } from "./opentofu-blocks/locals-and-outputs.ts";
import { moduleMetaArguments } from "./opentofu-blocks/module.ts";
import {
  importArguments,
  movedArguments,
  removedRules,
} from "./opentofu-blocks/moved-removed-import-blocks.ts";
import { resourceMetaArguments } from "./opentofu-blocks/resource.ts";
import { variableRules } from "./opentofu-blocks/variable.ts";
import { cleanupPhases, unsupportedMembers } from "./procedure.ts";
import { retrySettings, stepArguments, stepBlocks } from "./step.ts";

const isInProcedure = (name: string): boolean => !unsupportedMembers.has(name);

/** The fixed names in each type of body. Kinds, their settings and the inputs of modules are not included. */
export const blockContents = {
  file: { blocks: topLevelTypes },
  circuit: circuitRules,
  procedure: {
    attributes: ["description", ...circuitRules.attributes.filter(isInProcedure)],
    blocks: [...circuitRules.blocks.filter(isInProcedure), ...cleanupPhases],
  },
  step: { attributes: stepArguments, blocks: stepBlocks },
  handler: { attributes: handlerArguments, blocks: handlerBlocks },
  maintenance: maintenanceRules,
  action: actionRules,
  module: { attributes: moduleMetaArguments },
  moduleInCircuit: {
    attributes: [...moduleMetaArguments.filter((name) => name !== "count"), ...circuitCallArguments],
  },
  resource: { attributes: resourceMetaArguments, blocks: ["lifecycle"] },
  rollout: { attributes: rolloutSettings },
  retries: { attributes: retrySettings },
  lifecycle: { attributes: lifecycleArguments, blocks: lifecycleBlocks },
  condition: { attributes: conditionArguments },
  variable: variableRules,
  output: outputRules,
  moved: { attributes: movedArguments },
  removed: removedRules,
  import: { attributes: importArguments },
  fleet: fleetRules,
  temporal: temporalRules,
} as const;
