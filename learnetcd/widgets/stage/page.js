// What a page of the book needs: the widget, and the predictions.

import { Predictions } from "./prediction.js";
import widget from "./widget.js";

export default { widget, Predictions };
