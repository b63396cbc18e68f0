// Synthetic mouse and keyboard input. A browser performs hardly any default action for a synthetic event, so this
// module does: hit testing, pointer capture, focus, text entry and the activation of buttons.

import { topModal } from "./query.js";

const BUBBLING = { bubbles: true, cancelable: true, composed: true, view: window };
const FOCUSABLE = "a[href], button, input, select, summary, textarea, [tabindex]";
const TEXT_FIELD = "textarea, input:not([type=checkbox], [type=radio], [type=range], [type=file])";
const PRIMARY = 0;

const heldKeys = new Set();
let mouse = {};
/** The text field that was edited and has not fired `change` yet. */
let editedField = null;

export function resetInput() {
  heldKeys.clear();
  mouse = { x: 0, y: 0, buttons: 0, hovered: null, pressed: null, captured: null };
  editedField = null;
}

function modifiers() {
  return { shiftKey: heldKeys.has("Shift"), ctrlKey: heldKeys.has("Control"), altKey: heldKeys.has("Alt") };
}

function ancestors(element) {
  return element?.isConnected ? [element, ...ancestors(element.parentElement)] : [];
}

// The mouse.

Object.assign(Element.prototype, {
  setPointerCapture() {
    if (mouse.buttons) mouse.captured = this;
  },
  hasPointerCapture() {
    return mouse.captured === this;
  },
});

function mouseTarget() {
  if (mouse.captured?.isConnected) return mouse.captured;
  return document.elementFromPoint(mouse.x, mouse.y) ?? document.documentElement;
}

/** Returns false if the default action was prevented. */
function fireMouse(target, type, fields = {}, Kind = PointerEvent) {
  const pointer = { pointerId: 1, pointerType: "mouse", isPrimary: true, buttons: mouse.buttons };
  const position = { clientX: mouse.x, clientY: mouse.y };
  return target.dispatchEvent(new Kind(type, { ...BUBBLING, ...modifiers(), ...pointer, ...position, ...fields }));
}

function hover(target) {
  const previous = mouse.hovered;
  if (target === previous) return;
  const [before, after] = [ancestors(previous), ancestors(target)];
  mouse.hovered = target;
  for (const prefix of ["pointer", "mouse"]) {
    if (previous) fireMouse(previous, `${prefix}out`, { relatedTarget: target });
    for (const left of before.filter((element) => !after.includes(element))) {
      fireMouse(left, `${prefix}leave`, { bubbles: false, relatedTarget: target });
    }
    fireMouse(target, `${prefix}over`, { relatedTarget: previous });
    for (const entered of after.filter((element) => !before.includes(element)).reverse()) {
      fireMouse(entered, `${prefix}enter`, { bubbles: false, relatedTarget: previous });
    }
  }
}

export function moveMouse(x, y) {
  Object.assign(mouse, { x, y });
  const target = mouseTarget();
  hover(target);
  fireMouse(target, "pointermove", { button: -1 });
  fireMouse(target, "mousemove");
}

export function pressMouse(button) {
  const target = mouseTarget();
  Object.assign(mouse, { pressed: target, buttons: button === PRIMARY ? 1 : 2 });
  fireMouse(target, "pointerdown", { button });
  if (fireMouse(target, "mousedown", { button })) {
    const focusable = target.closest(FOCUSABLE);
    if (focusable) focusable.focus({ preventScroll: true, focusVisible: false });
    else document.activeElement.blur();
  }
  if (button !== PRIMARY) fireMouse(target, "contextmenu", { button });
}

export function releaseMouse(button, clickCount) {
  const target = mouseTarget();
  const clicked = mouse.captured ?? ancestors(target).find((element) => element.contains(mouse.pressed));
  mouse.buttons = 0;
  fireMouse(target, "pointerup", { button });
  fireMouse(target, "mouseup", { button });
  mouse.captured = null;
  if (button !== PRIMARY || !clicked || clicked.closest("button:disabled")) return;
  fireMouse(clicked, "click", { detail: clickCount });
  if (clickCount === 2) fireMouse(clicked, "dblclick", { detail: clickCount });
}

export function turnWheel(deltaX, deltaY) {
  fireMouse(mouseTarget(), "wheel", { deltaX, deltaY }, WheelEvent);
}

/** Scrolls to an element and returns the point to click it at. Throws if a user could not click it. */
export function clickablePoint(element) {
  if (element.matches(":disabled")) throw "it is disabled";
  const centre = () => {
    const [box] = element.getClientRects();
    if (!box) throw "it is hidden";
    const [left, right] = [Math.max(box.left, 0), Math.min(box.right, innerWidth)];
    const [top, bottom] = [Math.max(box.top, 0), Math.min(box.bottom, innerHeight)];
    return [Math.floor((left + right) / 2), Math.floor((top + bottom) / 2)];
  };
  const hit = () => document.elementFromPoint(...centre());
  const isHit = () => element.contains(hit()) || hit()?.closest("label")?.control === element;
  if (!isHit()) element.scrollIntoView({ block: "center", inline: "nearest", behavior: "instant" });
  if (!isHit()) throw `it is covered by ${hit()?.cloneNode().outerHTML}`;
  return centre();
}

// The keyboard.

export const focus = (element) => element.focus({ focusVisible: true });

function fireKey(type, key) {
  return document.activeElement.dispatchEvent(new KeyboardEvent(type, { ...BUBBLING, ...modifiers(), key }));
}

function fire(target, type) {
  target.dispatchEvent(new Event(type, { bubbles: true }));
}

/** Replaces the selection in the focused text field. */
export function insertText(data) {
  const field = document.activeElement;
  if (!field.matches(TEXT_FIELD) || field.readOnly) return;
  field.setRangeText(data, field.selectionStart, field.selectionEnd, "end");
  editedField = field;
  field.dispatchEvent(new InputEvent("input", { bubbles: true, inputType: "insertText", data }));
}

function commitEdit() {
  const field = editedField;
  editedField = null;
  if (field) fire(field, "change");
}

addEventListener("blur", commitEdit, { capture: true });

/** Sets the value of a drop-down list or a slider. */
export function setValue(element, value) {
  element.value = value;
  fire(element, "input");
  fire(element, "change");
}

/** Space clicks a button when it is released, unless its `keydown` was cancelled. */
let isSpaceCancelled = false;

export function pressKey(key) {
  heldKeys.add(key);
  const isCancelled = !fireKey("keydown", key);
  if (key === " ") isSpaceCancelled = isCancelled;
  if (isCancelled) return;
  const target = document.activeElement;
  if (key === "Tab") {
    throw new Error("the tab order needs an end-to-end test");
  } else if (key === "Escape") {
    topModal()?.requestClose();
  } else if (key === "Enter" && target.matches("input")) {
    commitEdit();
    target.form?.requestSubmit();
  } else if (key === "Enter" && target.matches("a[href], button, summary")) {
    target.click();
  } else if (key === "ArrowRight" && target.matches("input[type=range]")) {
    target.stepUp();
    setValue(target, target.value);
  } else if (key.length === 1 && !heldKeys.has("Control")) {
    insertText(key);
  }
}

export function releaseKey(key) {
  heldKeys.delete(key);
  const clicks = fireKey("keyup", key) && key === " " && !isSpaceCancelled;
  if (clicks && document.activeElement.matches("button")) document.activeElement.click();
}

// Files and pasted text.

function transferOf(names, texts) {
  const transfer = new DataTransfer();
  names.forEach((name, index) => transfer.items.add(new File([texts[index]], name)));
  return transfer;
}

/** Fires `dragover` or `drop`. */
export function dragFiles(type, names, texts) {
  document.body.dispatchEvent(new DragEvent(type, { ...BUBBLING, dataTransfer: transferOf(names, texts) }));
}

export function chooseFile(input, name, text) {
  input.files = transferOf([name], [text]).files;
  fire(input, "change");
}

export function paste(text) {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  document.activeElement.dispatchEvent(new ClipboardEvent("paste", { ...BUBBLING, clipboardData }));
}
