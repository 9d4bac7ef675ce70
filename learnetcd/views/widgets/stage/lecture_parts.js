// What a lecture's pages use of the player. `room_files.py` serves it as one module.

import { isShortcut } from "./keys.js";
import { SpeedControl, timeOf } from "./playback.js";
import { button } from "./shapes.js";
import { Stage } from "./stage.js";

export default { button, isShortcut, SpeedControl, Stage, timeOf };
