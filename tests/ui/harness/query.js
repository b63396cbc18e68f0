// Finds elements by the roles and names that Chromium computes for assistive technology. webdriver.json has one flag
// that exposes them, and one that keeps the accessibility tree alive, without which each query would rebuild it.

/** The elements that can have a role which the tests ask for. */
const CANDIDATES = "[role], a, button, dialog, h1, h2, h3, h4, img, input, main, section, select, table, textarea";

export const topModal = () => [...document.querySelectorAll(":modal")].at(-1);

/** Whether an element is in the accessibility tree. A modal dialog takes everything else out of it. */
function isExposed(element) {
  const isRendered = element.checkVisibility({ visibilityProperty: true });
  return isRendered && !element.closest("[aria-hidden=true], [inert]") && (topModal()?.contains(element) ?? true);
}

export function allByRole(role) {
  const candidates = [...document.querySelectorAll(CANDIDATES)];
  return candidates.filter((element) => element.computedRole === role && isExposed(element));
}

export const accessibleName = (element) => element.computedName.trim();
