import { defineStackTests } from "./stack-suite.ts";

defineStackTests("apache");
