import { defineStackTests } from "./stack-suite.ts";

defineStackTests("nginx");
