/** @module Runs the stories about containers and databases. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about containers and databases", () => defineStoryTests(samples.servers));
