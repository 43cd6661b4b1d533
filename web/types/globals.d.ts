// The libraries that core/libraries.js loads as classic scripts.
interface Window {
  uPlot: typeof import('uplot');
  ace: typeof import('ace-builds');
}
