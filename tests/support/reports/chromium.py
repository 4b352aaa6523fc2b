# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Headless Chromium, for the tests of the pages."""

from __future__ import annotations

import os
import shutil

from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement

CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
DRIVER = shutil.which("chromedriver")
_PATIENCE_S = 120  # only a failing test waits so long


class Browser(webdriver.Chrome):
    """A browser that uses the installed driver, so that Selenium does not download one."""

    def __init__(self) -> None:
        options = webdriver.ChromeOptions()
        options.binary_location = CHROMIUM
        for flag in ("headless", "disable-gpu", "disable-quic", "disable-component-update", "disable-dev-shm-usage", "hide-scrollbars"):
            options.add_argument(f"--{flag}")
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        super().__init__(options=options, service=webdriver.ChromeService(DRIVER))
        self.implicitly_wait(_PATIENCE_S)
        self.set_script_timeout(_PATIENCE_S)

    def resize(self, width: int, height: int = 900) -> None:
        """Set the viewport through device emulation, because a window cannot be as narrow as a phone."""
        metrics = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def wait_for(self, selector: str) -> WebElement:
        """Return the first matching element, waiting until it exists."""
        return self.find_element(By.CSS_SELECTOR, selector)

    def texts(self, selector: str) -> list[str]:
        """Return the texts of the visible matching elements, without waiting."""
        visible = "[...document.querySelectorAll(arguments[0])].filter((element) => element.checkVisibility())"
        return self.execute_script(f"return {visible}.map((element) => element.textContent)", selector)

    def overflows(self) -> bool:
        return self.execute_script("return document.documentElement.scrollWidth > innerWidth")
